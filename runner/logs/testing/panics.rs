// A program that panics in the way that its argument names.
use std::hint::black_box;
use std::time::Duration;

fn main() {
    let two = black_box(2);
    let failed_sync = Err::<(), _>(std::io::Error::from_raw_os_error(5));
    match std::env::args().nth(1).unwrap().as_str() {
        "boundary" => println!("{}", &"é"[two - 1..]),
        "copy" => [0; 3].copy_from_slice(&vec![0; two]),
        "remove" => println!("{}", vec![1].remove(two)),
        "split" => println!("{:?}", [1].split_at(two)),
        "duration" => println!("{:?}", Duration::ZERO - Duration::from_secs(two as u64)),
        "null" => println!("{}", unsafe { *black_box(std::ptr::null::<u8>()) }),
        "unwrap" => failed_sync.unwrap(),
        "mapped-unwrap" => std::iter::once(failed_sync).for_each(Result::unwrap),
        _ => panic!("the log is closed"),
    }
}
