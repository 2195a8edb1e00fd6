"""Runs sequences of calls on a real file system, and prints what each has read and what a crash has left.

Usage: unshare --mount python3 crash-images.py ext4|xfs DIRECTORY
It reads one sequence from each line of its input, and needs root. It mounts a tmpfs for its image in DIRECTORY.
"""
import base64
import contextlib
import ctypes
import fcntl
import json
import mmap
import os
import shutil
import signal
import struct
import subprocess
import sys
import time

# The ioctl that shuts ext4 or XFS down, and the flag that writes neither the journal nor data.
SHUT_DOWN = 0x8004587D
WITHOUT_FLUSH = 2
WORKING_DIRECTORY = -100
RENAME_EXCHANGE = 2
# The flags of sync_file_range: start the writeback, and perhaps wait for it.
START_WRITEBACK = 2
FINISH_WRITEBACK = 7
# The ioctl that lists the extents of a file, and the mode of fallocate that frees a range.
LIST_EXTENTS = 0xC020660B
PUNCH_HOLE = 3
IMAGE_BYTES = 320 << 20
MAX_APPENDS = 1000
libc = ctypes.CDLL(None, use_errno=True)


def check(result):
    if result != 0:
        raise OSError(ctypes.get_errno(), "a call of the C library failed")


def use(path, flags, act):
    fd = os.open(path, flags)
    try:
        return act(fd)
    finally:
        os.close(fd)


def store(fd, offset, data, syncs):
    with mmap.mmap(fd, 0) as pages:
        pages[offset : offset + len(data)] = data
        start = offset - offset % mmap.PAGESIZE
        if syncs:
            pages.flush(start, offset + len(data) - start)


def write_directly(fd, offset, data):
    with mmap.mmap(-1, len(data)) as aligned:
        aligned.write(data)
        os.pwritev(fd, [aligned], offset)


def read(fd, offset, length):
    # Readahead would put several pages into one folio.
    os.posix_fadvise(fd, 0, 0, os.POSIX_FADV_RANDOM)
    with mmap.mmap(-1, length) as aligned:
        return aligned[: os.preadv(fd, [aligned], offset)]


def kill_writer(path, data, delay_ms):
    """Kills a process that appends with O_DSYNC, and returns what the next one can read."""
    child = os.fork()
    if child == 0:
        try:
            fd = os.open(path, os.O_WRONLY | os.O_APPEND | os.O_DSYNC)
            for _ in range(MAX_APPENDS):
                os.write(fd, data)
        finally:
            os._exit(0)
    while os.path.getsize(path) == 0:
        time.sleep(0)
    time.sleep(delay_ms / 1000)
    os.kill(child, signal.SIGKILL)
    os.waitpid(child, 0)
    with open(path, "rb") as file:
        return file.read()


def list_extents(fd, max_count=16):
    """Returns the position on the device and the length of each extent of a file."""
    request = bytearray(struct.pack("QQIIII", 0, 1 << 40, 0, 0, max_count, 0) + bytes(56 * max_count))
    fcntl.ioctl(fd, LIST_EXTENTS, request)
    (count,) = struct.unpack_from("I", request, 20)
    return [struct.unpack_from("QQ", request, 32 + 56 * index + 8) for index in range(count)]


def resize_tmpfs(place, size):
    subprocess.run(["mount", "-o", f"remount,size={size}", place], check=True)


@contextlib.contextmanager
def failing_blocks(image, path):
    """Fails the writes to the blocks of a file. They become holes in the image, and its tmpfs is full."""
    store = os.path.dirname(image)
    with open(image, "r+b", buffering=0) as device:
        fd = device.fileno()
        saved = [(at, os.pread(fd, length, at)) for at, length in use(path, os.O_RDONLY, list_extents)]
        for at, data in saved:
            check(libc.fallocate(fd, PUNCH_HOLE, ctypes.c_long(at), ctypes.c_long(len(data))))
        usage = os.statvfs(store)
        resize_tmpfs(store, (usage.f_blocks - usage.f_bfree) * usage.f_frsize)
        with contextlib.suppress(OSError):
            yield
        resize_tmpfs(store, 2 * IMAGE_BYTES)
        for at, data in saved:
            os.pwrite(fd, data, at)


def run_call(call, path="", to="", offset=0, length=0, byte=0, sync="", waits=False, isDirect=False):
    """Returns the bytes of a read, and otherwise None."""
    data = bytes([byte]) * length
    long = ctypes.c_long
    if call == "create":
        use(path, os.O_CREAT | os.O_EXCL, lambda fd: None)
    elif call == "mkdir":
        os.mkdir(path)
    elif call == "write":
        flags = os.O_RDWR | {"": 0, "data": os.O_DSYNC, "all": os.O_SYNC}[sync]
        use(path, flags, lambda fd: os.pwrite(fd, data, offset))
    elif call == "direct":
        flags = os.O_RDWR | os.O_DIRECT | (os.O_DSYNC if sync else 0)
        use(path, flags, lambda fd: write_directly(fd, offset, data))
    elif call == "read":
        return use(path, os.O_DIRECT if isDirect else os.O_RDONLY, lambda fd: read(fd, offset, length))
    elif call == "kill-writer":
        return kill_writer(path, bytes([byte]) * 512, length)
    elif call == "drop":
        use(path, os.O_RDONLY, lambda fd: os.posix_fadvise(fd, offset, length, os.POSIX_FADV_DONTNEED))
    elif call == "store":
        use(path, os.O_RDWR, lambda fd: store(fd, offset, data, sync != ""))
    elif call == "truncate":
        os.truncate(path, length)
    elif call == "allocate":
        use(path, os.O_RDWR, lambda fd: os.posix_fallocate(fd, offset, length))
    elif call == "rename":
        os.rename(path, to)
    elif call == "exchange":
        at = WORKING_DIRECTORY
        check(libc.renameat2(at, path.encode(), at, to.encode(), RENAME_EXCHANGE))
    elif call == "link":
        os.link(path, to)
    elif call == "unlink":
        os.unlink(path)
    elif call == "sync":
        use(path, os.O_RDONLY, os.fdatasync if sync == "data" else os.fsync)
    elif call == "syncfs":
        use(".", os.O_RDONLY, lambda fd: check(libc.syncfs(fd)))
    elif call == "wait":
        time.sleep(length / 1000)
    elif call == "writeback":
        flags = FINISH_WRITEBACK if waits else START_WRITEBACK
        use(path, os.O_RDWR, lambda fd: check(libc.sync_file_range(fd, long(offset), long(length), flags)))
    elif call == "commit":
        use(f"../other-{time.monotonic_ns()}", os.O_CREAT, os.fsync)
    else:
        raise ValueError(f"expected a known call, got {call}")


def read_tree(root):
    """Maps the path of each file to its content, and that of each directory to None."""
    tree = {}
    for directory, directories, files in os.walk(root):
        prefix = directory[len(root) :]
        tree.update({f"{prefix}/{name}": None for name in directories})
        for name in files:
            with open(f"{directory}/{name}", "rb") as file:
                tree[f"{prefix}/{name}"] = base64.b64encode(file.read()).decode()
    return tree


def main(kind, directory):
    store, place = f"{directory}/store", f"{directory}/mounted"
    image = f"{store}/image"
    root = f"{place}/root"
    os.mkdir(store)
    os.mkdir(place)
    subprocess.run(["mount", "-t", "tmpfs", "-o", f"size={2 * IMAGE_BYTES}", "tmpfs", store], check=True)
    with open(image, "xb") as file:
        file.truncate(IMAGE_BYTES)
    # A small ext4 would get blocks of 1 KiB, and its lazy initialization would punch holes in the image.
    options = ["-b", "4096", "-E", "lazy_itable_init=0"] if kind == "ext4" else ["-s", "size=512"]
    subprocess.run([f"mkfs.{kind}", "-q", *options, image], check=True)
    use(image, os.O_RDWR, lambda fd: os.posix_fallocate(fd, 0, IMAGE_BYTES))
    mount = ["mount", "-t", kind, "-o", "loop", image, place]
    subprocess.run(mount, check=True)
    for line in sys.stdin:
        os.mkdir(root)
        os.chdir(root)
        run_call("syncfs")
        reads = []
        for step in json.loads(line):
            with failing_blocks(image, step["path"]) if step.pop("fails", False) else contextlib.nullcontext():
                data = run_call(**step)
                if data is not None:
                    reads.append(base64.b64encode(data).decode())
        os.chdir(directory)
        if not os.path.ismount(place):
            raise RuntimeError(f"expected the image at {place}, got another file system")
        # From here on nothing reaches the image, so it shows one instant.
        use(place, os.O_RDONLY, lambda fd: fcntl.ioctl(fd, SHUT_DOWN, struct.pack("I", WITHOUT_FLUSH)))
        check(libc.umount(place.encode()))
        subprocess.run(mount, check=True)
        print(json.dumps({"tree": read_tree(root), "reads": reads}))
        shutil.rmtree(root)


main(*sys.argv[1:])
