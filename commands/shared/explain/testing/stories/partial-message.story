n1 exited with code 1

   1. 1.0020 s  just before its crash, n1 gets a message from n2, only its first 9 bytes so far:
                {"term":1,"entry":54}
✗  2. 1.0021 s  n1 exited with code 1. Its log:
                | SyntaxError: Unexpected end of JSON input

No fault was injected in this run, but data between nodes can arrive late, and in parts.
If the system exits like this by design, declare it with `expectedExits` in the system file, or with
--expected-exit.

cause  a node crashed: SyntaxError: Unexpected end of JSON input, before any fault
debug  n1@1.001s

violation  kind: 'crash', id: 'a node crashed: SyntaxError: Unexpected end of JSON input', signature: 'a node crashed: SyntaxError: Unexpected end of JSON input', atNs: 1002100000, node: 'n1'
link       kind: 'no-fault'
exposure   restart: 1002100000
bug        identity: { failure: 'a node crashed: SyntaxError: Unexpected end of JSON input' }, title: 'a node crashed: SyntaxError: Unexpected end of JSON input, before any fault', faultClasses: [ 'restart' ], atNs: 1002100000
