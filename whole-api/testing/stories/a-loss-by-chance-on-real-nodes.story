invalid: a kill changed the answer of GET /tickets: urgent was true, and became false
suspected  the answer of GET /tickets differed in urgent
controls   11
tried      GET /draw; GET /tickets; POST /tickets; GET /tickets/{ticketId}
not tried  GET /status: not compared, because it changes by itself
not tried  DELETE /tickets/{ticketId}: never accepted
not tried  races between two requests: `accept` lists every pair

answers differ in urgent after POST /tickets, but not after stop
  POST /tickets {"title":"2","urgent":true}
  (n1 killed)
  GET /tickets
  ignore: ['GET /tickets urgent']
  curl -X POST http://NODE/tickets -H 'content-type: application/json' --data-raw '{"title":"2","urgent":true}'
  # n1 killed
  curl http://NODE/tickets
  # before the fault: 200 [{"id":"004fb0ac4cd6c8ccaef4b7af18bebfbc","title":"2","urgent":true}]
  # after the fault: 200 [{"id":"004fb0ac4cd6c8ccaef4b7af18bebfbc","title":"2","urgent":false}]
