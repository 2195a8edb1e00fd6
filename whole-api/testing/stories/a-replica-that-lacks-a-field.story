invalid: replicas differ in the answer of GET /tickets: urgent is true on n1, but false on n2
suspected  the answer of GET /tickets differed in urgent
controls   15
tried      GET /draw; GET /tickets; POST /tickets; GET /tickets/{ticketId}
not tried  GET /status: not compared, because it changes by itself
not tried  DELETE /tickets/{ticketId}: never accepted
not tried  races between two requests: `accept` lists every pair

answers differ in urgent after POST /tickets
  POST /tickets {"title":"2","urgent":true}
  GET /tickets
  ignore: ['GET /tickets urgent']
  curl -X POST http://NODE/tickets -H 'content-type: application/json' --data-raw '{"title":"2","urgent":true}'
  curl http://NODE/tickets
  # on n1: 200 [{"id":"03961a1b4c17b89a4d328ed1bfb8edc0","title":"2","urgent":true}]
  # on n2: 200 [{"id":"03961a1b4c17b89a4d328ed1bfb8edc0","title":"2","urgent":false}]
