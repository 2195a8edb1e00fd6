invalid: a restart changed the answer of GET /tickets: urgent was true, and became false
suspected  the answer of GET /tickets differed in urgent
controls   11
tried      GET /draw; GET /tickets; POST /tickets; GET /tickets/{ticketId}; DELETE /tickets/{ticketId}; races between two requests
not tried  GET /status: not compared, because it changes by itself

answers differ in urgent after POST /tickets
  POST /tickets {"title":"2","urgent":true}
  (n1 stopped)
  GET /tickets
  ignore: ['GET /tickets urgent']
  curl -X POST http://NODE/tickets -H 'content-type: application/json' --data-raw '{"title":"2","urgent":true}'
  # n1 stopped
  curl http://NODE/tickets
  # before the fault: 200 [{"id":"03961a1b4c17b89a4d328ed1bfb8edc0","title":"2","urgent":true}]
  # after the fault: 200 [{"id":"03961a1b4c17b89a4d328ed1bfb8edc0","title":"2","urgent":false}]
