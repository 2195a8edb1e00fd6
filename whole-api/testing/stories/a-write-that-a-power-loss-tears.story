invalid: a crash within POST /tickets {"title":"b"} left neither the old state nor the new one
suspected  a crash during POST /tickets left neither the old state nor the new one
controls   18
tried      GET /status; GET /draw; GET /tickets; POST /tickets; GET /tickets/{ticketId}; DELETE /tickets/{ticketId}
not tried  races between two requests: `accept` lists every pair

answers differ after POST /tickets
  POST /tickets {"title":"b"}
  (n1 crashed at its storage call 4)
  GET /tickets: the body is [{"id":"185166bfbd5a2ba3b3f5a31086b496b2","urgent":false}], but empty before the request
  GET /tickets: title is empty, but "b" after the request
  without: ['POST /tickets']
  curl -X POST http://NODE/tickets -H 'content-type: application/json' --data-raw '{"title":"b"}'
  # n1 crashed at its storage call 4
  curl http://NODE/tickets
