// A single-node store that speaks HTTP, lines and gRPC, and after a second does what its argument says.
package main

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"strings"
	"sync"
	"syscall"
	"time"
)

var values sync.Map

func misbehave() {
	switch os.Args[1] {
	case "panic":
		panic("planted")
	case "complain":
		fmt.Println("checksum mismatch")
	case "subprocess":
		exec.Command("true").Run()
	case "call":
		syscall.Syscall(syscall.SYS_MSGGET, 0, 0, 0)
	case "option":
		fd, _ := syscall.Socket(syscall.AF_UNIX, syscall.SOCK_STREAM, 0)
		panic(syscall.SetsockoptInt(fd, syscall.SOL_SOCKET, syscall.SO_PASSCRED, 1))
	case "ring":
		const ioUringSetup = 425
		_, _, err := syscall.Syscall(ioUringSetup, 8, 0, 0)
		panic(err)
	case "proc":
		_, err := os.ReadFile("/proc/self/smaps")
		panic(err)
	case "log":
		os.WriteFile("/data/events.log", []byte("checksum mismatch\n"), 0o644)
		os.Truncate("/data/events.log", 0)
	case "date":
		fmt.Println("today is", time.Now().Format(time.DateOnly))
	case "spin":
		for {
		}
	case "files":
		before, _ := os.ReadFile("note.txt")
		fmt.Println("note:", string(before), os.WriteFile("note.txt", []byte("changed"), 0o644))
		fmt.Println(net.LookupHost("n1"))
		fmt.Println(net.InterfaceAddrs())
	case "clock":
		for last := time.Now(); ; last = time.Now() {
			time.Sleep(10 * time.Millisecond)
			if step := time.Since(last.Round(0)); step < 0 {
				fmt.Println("stepped back")
			} else if step > 500*time.Millisecond {
				fmt.Println("stepped forward")
			}
		}
	}
}

// execute runs "KEY" or "KEY=VALUE".
func execute(command string) string {
	key, value, isWrite := strings.Cut(command, "=")
	if isWrite {
		values.Store(key, value)
		return "OK"
	}
	current, _ := values.LoadOrStore(key, "null")
	return current.(string)
}

// serveGRPC handles messages with one short string, after the prefix, the tag and the length.
func serveGRPC(w http.ResponseWriter, r *http.Request) {
	request, _ := io.ReadAll(r.Body)
	w.Header().Set("Content-Type", "application/grpc")
	result := execute(string(request[7:]))
	if result == "null" {
		w.Header().Set("Grpc-Status", "5")
		return
	}
	w.Write(append([]byte{0, 0, 0, 0, byte(2 + len(result)), 10, byte(len(result))}, result...))
	w.Header().Set(http.TrailerPrefix+"Grpc-Status", "0")
}

func main() {
	time.AfterFunc(time.Second, misbehave)
	listener, err := net.Listen("tcp", "localhost:8080")
	if err != nil {
		panic(err)
	}
	for os.Args[1] == "lines" {
		connection, _ := listener.Accept()
		go func() {
			defer connection.Close()
			var command string
			fmt.Fscanln(connection, &command)
			fmt.Fprintln(connection, execute(command))
		}()
	}
	http.HandleFunc("/Store/Execute", serveGRPC)
	http.HandleFunc("/{command}", func(w http.ResponseWriter, r *http.Request) { io.WriteString(w, execute(r.PathValue("command"))) })
	server := http.Server{Protocols: new(http.Protocols)}
	server.Protocols.SetHTTP1(true)
	server.Protocols.SetUnencryptedHTTP2(true)
	panic(server.Serve(listener))
}
