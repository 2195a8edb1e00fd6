//! A key-value store with a write-ahead log. Usage: server ADDRESS DIRECTORY
//!
//! A client sends the lines `GET key` and `PUT key value`.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::{self, BufRead, BufReader, Write};
use std::net::{TcpListener, TcpStream};
use std::path::PathBuf;
use std::sync::{Arc, Mutex};
use std::{env, process, thread};

const RECORDS_PER_SNAPSHOT: usize = 4;

struct Store {
    directory: PathBuf,
    values: BTreeMap<String, String>,
    log: File,
    records: usize,
}

impl Store {
    fn open(directory: PathBuf) -> io::Result<Store> {
        let log = File::options()
            .create(true)
            .append(true)
            .open(directory.join("log"))?;
        let mut store = Store {
            directory,
            values: BTreeMap::new(),
            log,
            records: 0,
        };
        store.load("snapshot")?;
        let length = store.load("log")?;
        store.log.set_len(length)?;
        store.log.sync_all()?;
        Ok(store)
    }

    /// Applies the complete records of a file, and returns their length.
    fn load(&mut self, name: &str) -> io::Result<u64> {
        let text = match fs::read_to_string(self.directory.join(name)) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => String::new(),
            other => other?,
        };
        let length = text.rfind('\n').map_or(0, |end| end + 1);
        for (key, value) in text[..length]
            .lines()
            .filter_map(|line| line.split_once(' '))
        {
            self.values.insert(key.to_owned(), value.to_owned());
        }
        Ok(length as u64)
    }

    fn put(&mut self, key: &str, value: &str) -> io::Result<()> {
        self.log.write_all(format!("{key} {value}\n").as_bytes())?;
        self.log.sync_data()?;
        self.values.insert(key.to_owned(), value.to_owned());
        self.records += 1;
        if self.records % RECORDS_PER_SNAPSHOT == 0 {
            self.compact()?;
        }
        Ok(())
    }

    /// Replaces the snapshot, and empties the log.
    fn compact(&mut self) -> io::Result<()> {
        let text: String = self
            .values
            .iter()
            .map(|(key, value)| format!("{key} {value}\n"))
            .collect();
        let mut snapshot = File::create(self.directory.join("snapshot"))?;
        snapshot.write_all(text.as_bytes())?;
        snapshot.sync_all()?;
        File::open(&self.directory)?.sync_all()?;
        self.log.set_len(0)
    }
}

fn respond(store: &mut Store, request: &str) -> String {
    match request.split_whitespace().collect::<Vec<_>>()[..] {
        ["GET", key] => store.values.get(key).cloned().unwrap_or("null".to_owned()),
        ["PUT", key, value] => {
            if let Err(error) = store.put(key, value) {
                // After a failed write or sync, only the files know what is saved.
                eprintln!("cannot save: {error}");
                process::exit(1);
            }
            "OK".to_owned()
        }
        _ => "ERROR unknown request".to_owned(),
    }
}

fn serve(store: &Mutex<Store>, mut client: &TcpStream) -> io::Result<()> {
    for line in BufReader::new(client).lines() {
        let request = line?;
        let response = respond(&mut store.lock().unwrap(), &request);
        client.write_all(format!("{response}\n").as_bytes())?;
    }
    Ok(())
}

fn main() -> io::Result<()> {
    let args: Vec<String> = env::args().collect();
    let store = Arc::new(Mutex::new(Store::open(PathBuf::from(&args[2]))?));
    for client in TcpListener::bind(&args[1])?.incoming().flatten() {
        let store = Arc::clone(&store);
        thread::spawn(move || serve(&store, &client));
    }
    Ok(())
}
