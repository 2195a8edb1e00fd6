package labrpc

// MakeRemoteEnd returns an end whose calls go to send instead of the tester's network.
func MakeRemoteEnd(send func(method string, args []byte) ([]byte, bool)) *ClientEnd {
	end := &ClientEnd{ch: make(chan reqMsg)}
	go func() {
		for request := range end.ch {
			go func(request reqMsg) {
				reply, ok := send(request.svcMeth, request.args)
				request.replyCh <- replyMsg{ok: ok, reply: reply}
			}(request)
		}
	}()
	return end
}
