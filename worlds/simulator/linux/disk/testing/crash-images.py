"""Runs sequences of calls on a real file system, and prints what a crash after each has left.

Usage: unshare --mount python3 crash-images.py ext4|xfs DIRECTORY
It reads one sequence from each line of its input, and needs root. It creates its image in DIRECTORY.
"""
import base64
import ctypes
import fcntl
import json
import mmap
import os
import shutil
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
libc = ctypes.CDLL(None, use_errno=True)


def check(result):
    if result != 0:
        raise OSError(ctypes.get_errno(), "a call of the C library failed")


def use(path, flags, act):
    fd = os.open(path, flags)
    try:
        act(fd)
    finally:
        os.close(fd)


def store(fd, offset, data, syncs):
    with mmap.mmap(fd, 0) as pages:
        pages[offset : offset + len(data)] = data
        start = offset - offset % mmap.PAGESIZE
        if syncs:
            pages.flush(start, offset + len(data) - start)


def run_call(call, path="", to="", offset=0, length=0, byte=0, sync="", waits=False):
    data = bytes([byte]) * length
    long = ctypes.c_long
    if call == "create":
        use(path, os.O_CREAT | os.O_EXCL, lambda fd: None)
    elif call == "mkdir":
        os.mkdir(path)
    elif call == "write":
        flags = os.O_RDWR | {"": 0, "data": os.O_DSYNC, "all": os.O_SYNC}[sync]
        use(path, flags, lambda fd: os.pwrite(fd, data, offset))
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
    image, place = f"{directory}/image", f"{directory}/mounted"
    root = f"{place}/root"
    os.mkdir(place)
    with open(image, "xb") as file:
        file.truncate(320 << 20)
    # A small ext4 would get blocks of 1 KiB.
    options = ["-b", "4096"] if kind == "ext4" else []
    subprocess.run([f"mkfs.{kind}", "-q", *options, image], check=True)
    mount = ["mount", "-t", kind, "-o", "loop", image, place]
    subprocess.run(mount, check=True)
    for line in sys.stdin:
        os.mkdir(root)
        os.chdir(root)
        run_call("syncfs")
        for step in json.loads(line):
            run_call(**step)
        os.chdir(directory)
        if not os.path.ismount(place):
            raise RuntimeError(f"expected the image at {place}, got another file system")
        # From here on nothing reaches the image, so it shows one instant.
        use(place, os.O_RDONLY, lambda fd: fcntl.ioctl(fd, SHUT_DOWN, struct.pack("I", WITHOUT_FLUSH)))
        check(libc.umount(place.encode()))
        subprocess.run(mount, check=True)
        print(json.dumps(read_tree(root)))
        shutil.rmtree(root)


main(*sys.argv[1:])
