package labrpc

import (
	"bytes"
	"encoding/gob"
)

type replyMsg struct {
	ok    bool
	reply []byte
}

type reqMsg struct {
	svcMeth string
	args    []byte
	replyCh chan replyMsg
}

type ClientEnd struct{ ch chan reqMsg }

func (e *ClientEnd) Call(method string, args, reply any) bool {
	var buffer bytes.Buffer
	gob.NewEncoder(&buffer).Encode(args)
	replies := make(chan replyMsg)
	e.ch <- reqMsg{method, buffer.Bytes(), replies}
	response := <-replies
	return response.ok && gob.NewDecoder(bytes.NewReader(response.reply)).Decode(reply) == nil
}
