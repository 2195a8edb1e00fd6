// Prints what it observes of sockets, timers, signals and files. The output must be the same on
// Linux and in the simulator, so no line depends on speed.
package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"iter"
	"net"
	"net/http"
	"net/http/httptest"
	"net/rpc"
	"os"
	"os/signal"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
	"unsafe"
)

const moment = 20 * time.Millisecond

var port = regexp.MustCompile(`:\d{4,5}\b`)

func show(values ...any) {
	fmt.Print(port.ReplaceAllString(fmt.Sprintln(values...), ":PORT"))
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func failure[T any](_ T, err error) error { return err }

func read(from io.Reader, length int) string {
	buffer := make([]byte, length)
	n, err := from.Read(buffer)
	return fmt.Sprintf("%q %v", buffer[:n], err)
}

func writeUntilError(to io.Writer, length int) error {
	for ; ; time.Sleep(time.Millisecond) {
		if _, err := to.Write(make([]byte, length)); err != nil {
			return err
		}
	}
}

func connect() (client, server *net.TCPConn) {
	listener := must(net.Listen("tcp", "127.0.0.1:0"))
	defer listener.Close()
	client = must(net.Dial("tcp", listener.Addr().String())).(*net.TCPConn)
	return client, must(listener.Accept()).(*net.TCPConn)
}

func listeners() {
	listener := must(net.Listen("tcp4", "localhost:0")).(*net.TCPListener)
	address := listener.Addr().String()
	show("address in use:", failure(net.Listen("tcp", address)))
	listener.SetDeadline(time.Now().Add(moment))
	show("accept deadline:", failure(listener.Accept()))
	waiting := must(net.Dial("tcp", address))
	listener.Close()
	show("never accepted:", read(waiting, 1))
	show("closed listener:", failure(listener.Accept()))
	show("refused:", failure(net.Dial("tcp", address)))
	show("address free again:", must(net.Listen("tcp", address)).Close())
}

func streams() {
	client, server := connect()
	show("addresses:", client.LocalAddr(), client.LocalAddr().String() == server.RemoteAddr().String())
	(&net.Buffers{[]byte("ab"), []byte("cde")}).WriteTo(client)
	show("partial read:", read(server, 2))
	time.Sleep(moment)
	show("the rest:", read(server, 0), read(server, 9))
	server.SetReadDeadline(time.Now().Add(moment))
	show("read deadline:", read(server, 1))
	server.SetReadDeadline(time.Time{})
	client.CloseWrite()
	show("half-close:", read(server, 1), failure(client.Write([]byte("x"))))
	server.Write([]byte("reply"))
	show("the other half:", read(client, 9))
	time.AfterFunc(moment, func() { client.Close() })
	show("closed while reading:", read(client, 1))
	show("write to a closed peer:", writeUntilError(server, 1), read(server, 1))

	client, server = connect()
	server.CloseRead()
	show("input shut down:", read(server, 1), client.Close())
}

func resets() {
	client, server := connect()
	client.Write([]byte("unread"))
	read(server, 1)
	server.Close()
	show("closed with unread data:", read(client, 1), read(client, 1), failure(client.Write([]byte("x"))))
	show("shutdown after a reset:", client.CloseWrite())

	client, server = connect()
	server.Write([]byte("last"))
	server.SetLinger(0)
	server.Close()
	show("no linger:", writeUntilError(client, 1), read(client, 9), read(client, 9))
}

func backpressure() {
	client, server := connect()
	data := bytes.Repeat([]byte("0123456789abc"), 5<<20)
	client.SetWriteDeadline(time.Now().Add(moment))
	sent, err := client.Write(data)
	show("write deadline:", sent < len(data), err)
	client.SetWriteDeadline(time.Time{})
	data = data[:sent+3<<20]
	go func() {
		client.Write(data[sent:])
		client.Close()
	}()
	show("all arrived:", bytes.Equal(must(io.ReadAll(server)), data))
}

func datagrams() {
	server := must(net.ListenPacket("udp", "127.0.0.1:0"))
	client := must(net.Dial("udp", server.LocalAddr().String()))
	for _, text := range []string{"truncated", "", "one"} {
		client.Write([]byte(text))
		buffer := make([]byte, 5)
		n, from, err := server.ReadFrom(buffer)
		server.WriteTo(buffer[:n], from)
		show("datagram:", n, from.String() == client.LocalAddr().String(), err, read(client, 9))
	}
	show("too long:", failure(client.Write(make([]byte, 70000))))
	client.SetReadDeadline(time.Now().Add(moment))
	show("datagram deadline:", read(client, 1))
	client.SetReadDeadline(time.Time{})
	server.Close()
	show("closed port:", failure(client.Write([]byte("x"))), read(client, 1))
}

type Doubler struct{}

func (Doubler) Double(value int, result *int) error {
	*result = 2 * value
	return nil
}

func protocols() {
	web := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { io.WriteString(w, r.Proto) }))
	web.EnableHTTP2 = true
	web.StartTLS()
	show("https:", string(must(io.ReadAll(must(web.Client().Get(web.URL)).Body))))

	client, server := connect()
	rpc.Register(Doubler{})
	go rpc.ServeConn(server)
	var result int
	err := rpc.NewClient(client).Call("Doubler.Double", 21, &result)
	show("net/rpc:", err, result)
}

func scheduling() {
	start := time.Now()
	ctx, cancel := context.WithTimeout(context.Background(), moment)
	defer cancel()
	<-ctx.Done()
	show("timeout:", ctx.Err(), time.Since(start) >= moment)
	timer := time.NewTimer(time.Hour)
	show("timer:", timer.Stop(), timer.Reset(moment), (<-timer.C).Sub(start) >= 2*moment, timer.Stop())
	ticks := time.Tick(moment)
	show("ticker:", (<-ticks).Before(<-ticks))

	var isDone atomic.Bool
	for time.AfterFunc(moment, func() { isDone.Store(true) }); !isDone.Load(); {
		runtime.Gosched()
	}
	for time.AfterFunc(moment, func() { isDone.Store(false) }); isDone.Load() && time.Since(start) < time.Hour; {
	}
	next, stop := iter.Pull(slices.Values([]string{"polling ends"}))
	defer stop()
	show(next())

	signals := make(chan os.Signal, 1)
	signal.Notify(signals, syscall.SIGHUP)
	show("signal:", must(os.FindProcess(os.Getpid())).Signal(syscall.SIGHUP), <-signals)
	signal.Stop(signals)
	_, _, errno := syscall.RawSyscall6(syscall.SYS_RT_SIGACTION, uintptr(syscall.SIGHUP), uintptr(unsafe.Pointer(new([4]uintptr))), 0, 8, 0, 0)
	show("default action:", errno)
	defer func() { show("recovered:", recover()) }()
	show(*(*int)(nil))
}

func files() {
	directory := must(os.MkdirTemp("", "conformance"))
	show("chdir:", os.Chdir(directory), os.MkdirAll("a/b", 0o755))
	file := must(os.Create("a/old"))
	file.WriteString("content")
	show("sync and rename:", file.Sync(), os.Rename("a/old", "a/new"), failure(os.Open("a/old")))
	show("mmap:", string(must(syscall.Mmap(int(file.Fd()), 0, 7, syscall.PROT_READ, syscall.MAP_SHARED))))
	again := must(os.Open(filepath.Join(directory, "a/new")))
	show("locks:", syscall.Flock(int(file.Fd()), syscall.LOCK_EX), syscall.Flock(int(again.Fd()), syscall.LOCK_EX|syscall.LOCK_NB))
	info := must(file.Stat())
	show("stat:", os.SameFile(info, must(again.Stat())), os.SameFile(info, must(os.Stat("a"))), time.Since(info.ModTime()).Abs() < time.Hour)
	client, server := connect()
	show("sendfile:", must(io.Copy(client, again)), read(server, 9))
	show("times:", os.Chtimes("a/new", time.Unix(5, 0), time.Unix(7, 0)), must(file.Stat()).ModTime().Unix())
	show("fallocate:", syscall.Fallocate(int(file.Fd()), 0, 0, 5000), must(file.Stat()).Size())
	for _, flags := range []int{os.O_RDWR | os.O_EXCL, os.O_WRONLY | os.O_APPEND, os.O_WRONLY | os.O_CREATE, os.O_WRONLY | os.O_TRUNC} {
		show("open:", must(must(os.OpenFile("a/new", flags, 0)).WriteString("more")), must(file.Stat()).Size())
	}
	show("truncate:", os.Truncate("a/new", 2), string(must(os.ReadFile("a/new"))), os.Truncate("a/none", 0), again.Truncate(0) != nil)
	show("links:", os.Link("a/new", "a/hard"), os.Symlink("new", "a/soft"), os.Rename("a/soft", "none/soft"), os.Remove("a"))
	show("entries:", must(os.ReadDir("a")))
	show("removed:", os.RemoveAll(directory), errors.Is(failure(os.Stat(directory)), os.ErrNotExist))

	reader, writer, _ := os.Pipe()
	go func() {
		writer.Write(make([]byte, 200000))
		writer.Close()
	}()
	show("pipe:", len(must(io.ReadAll(reader))))
	show("device:", must(must(os.Open("/dev/urandom")).Read(make([]byte, 8))))
}

// rawCall makes a system call in assembly, as golang.org/x/sys does.
func rawCall(number uintptr) int

func blocking() {
	show("assembly:", rawCall(syscall.SYS_GETPID) == os.Getpid())
	pair := must(syscall.Socketpair(syscall.AF_UNIX, syscall.SOCK_STREAM, 0))
	time.AfterFunc(moment, func() { syscall.Write(pair[1], []byte("late")) })
	show("blocking read:", read(os.NewFile(uintptr(pair[0]), "pair"), 9))

	file := must(os.CreateTemp("", "conformance"))
	again := must(os.Open(file.Name()))
	defer again.Close()
	syscall.Flock(int(file.Fd()), syscall.LOCK_EX)
	time.AfterFunc(moment, func() { file.Close() })
	show("blocking lock:", syscall.Flock(int(again.Fd()), syscall.LOCK_EX))
	time.AfterFunc(moment, func() { os.Remove(file.Name()) })
	for failure(os.Stat(file.Name())) == nil {
	}
	show("executable:", must(os.Stat(must(os.Executable()))).Mode().IsRegular())
}

// busyWaits ends only if time passes in loops that never block.
func busyWaits() {
	spin := func(name string, isDone func() bool) {
		for !isDone() {
		}
		show("busy wait:", name)
	}
	timer := time.NewTimer(moment)
	spin("receive", func() bool {
		select {
		case <-timer.C:
			return true
		default:
			return false
		}
	})
	messages := make(chan bool)
	time.AfterFunc(moment, func() { <-messages })
	spin("send", func() bool {
		select {
		case messages <- true:
			return true
		default:
			return false
		}
	})
	timer.Reset(moment)
	spin("select", func() bool {
		select {
		case <-messages:
		case <-timer.C:
			return true
		default:
		}
		return false
	})
	var mutex sync.Mutex
	isSet := false
	time.AfterFunc(moment, func() {
		mutex.Lock()
		defer mutex.Unlock()
		isSet = true
	})
	spin("lock", func() bool {
		mutex.Lock()
		defer mutex.Unlock()
		return isSet
	})
}

func mappings() {
	file := must(os.CreateTemp("", "conformance"))
	defer os.Remove(file.Name())
	page := os.Getpagesize()
	file.Truncate(int64(3 * page))
	mapped := must(syscall.Mmap(int(file.Fd()), 0, 2*page, syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_SHARED))
	copy(mapped, "stored")
	show("read into a mapping:", must(file.ReadAt(mapped[page:page+6], 0)), string(mapped[page:page+6]), file.Sync())
	mapped[0] = 'S'
	const mayMove = 1
	_, second, errno := syscall.Syscall6(syscall.SYS_MREMAP, uintptr(unsafe.Pointer(&mapped[0])), uintptr(2*page), uintptr(3*page), mayMove, 0, 0)
	show("mremap:", second, errno, read(file, 6))
}

func main() {
	for _, observe := range []func(){listeners, streams, resets, backpressure, datagrams, protocols, scheduling, files, blocking, busyWaits, mappings} {
		observe()
	}
}
