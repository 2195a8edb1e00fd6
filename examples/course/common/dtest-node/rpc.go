// Carries the lab's calls over HTTP, so that dtest can cut and delay them.
package main

import (
	"bytes"
	"io"
	"net/http"
	"reflect"
	"time"

	"6.5840/labgob"
	"6.5840/labrpc"
)

// In the labs, a call to a dead server takes a while, and many solutions retry without a pause.
const failureDelay = 50 * time.Millisecond

var rpcClient = &http.Client{
	Timeout:   3 * time.Second,
	Transport: &http.Transport{MaxIdleConnsPerHost: 64},
}

func dial(address string, disk *disk) *labrpc.ClientEnd {
	return labrpc.MakeRemoteEnd(func(method string, args []byte) ([]byte, bool) {
		disk.flush()
		reply, ok := post("http://"+address+"/rpc/"+method, args)
		if !ok {
			time.Sleep(failureDelay)
		}
		return reply, ok
	})
}

func post(url string, args []byte) ([]byte, bool) {
	response, err := rpcClient.Post(url, "application/octet-stream", bytes.NewReader(args))
	if err != nil {
		return nil, false
	}
	defer response.Body.Close()
	reply, err := io.ReadAll(response.Body)
	return reply, err == nil && response.StatusCode == http.StatusOK
}

// serveMethods serves each exported method that has arguments and a reply, as `Type.Method`.
func serveMethods(service interface{}, disk *disk) {
	value := reflect.ValueOf(service)
	for i := 0; i < value.NumMethod(); i++ {
		method := value.Method(i)
		kind := method.Type()
		if kind.NumIn() == 2 && kind.NumOut() == 0 && kind.In(1).Kind() == reflect.Ptr {
			name := value.Elem().Type().Name() + "." + value.Type().Method(i).Name
			http.HandleFunc("/rpc/"+name, createHandler(method, disk))
		}
	}
}

func createHandler(method reflect.Value, disk *disk) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		if err != nil {
			panic(http.ErrAbortHandler)
		}
		args := reflect.New(method.Type().In(0))
		reply := reflect.New(method.Type().In(1).Elem())
		exitOnError(labgob.NewDecoder(bytes.NewReader(body)).Decode(args.Interface()))
		// net/http would recover from a panic of the handler, and so hide it.
		done := make(chan struct{})
		go func() {
			method.Call([]reflect.Value{args.Elem(), reply})
			close(done)
		}()
		<-done
		disk.flush()
		labgob.NewEncoder(w).EncodeValue(reply)
	}
}
