invalid: a restart changed the answer of GET /tickets/<id1>: title was "a", and became empty
suspected  the answer of GET /tickets/{ticketId} differed in title
controls   18
tried      GET /draw; GET /tickets; POST /tickets; GET /tickets/{ticketId}
not tried  GET /status: not compared, because it changes by itself
not tried  DELETE /tickets/{ticketId}: never accepted
not tried  races between two requests: `accept` lists every pair

answers differ in title after POST /tickets
  POST /tickets {"title":"a","urgent":false} → <id1>
  (n1 stopped)
  GET /tickets/<id1>
  ignore: ['GET /tickets/{ticketId} title']
  curl -X POST http://NODE/tickets -H 'content-type: application/json' --data-raw '{"title":"a","urgent":false}' # <id1>
  # n1 stopped
  curl 'http://NODE/tickets/<id1>'
  # before the fault: 200 {"id":"<id1>","title":"a","urgent":false}
  # after the fault: 200 {"id":"<id1>","title":null,"urgent":false}

answers differ in urgent after POST /tickets
  POST /tickets {"title":"2","urgent":true}
  (n1 stopped)
  GET /tickets
  ignore: ['GET /tickets urgent']
  curl -X POST http://NODE/tickets -H 'content-type: application/json' --data-raw '{"title":"2","urgent":true}'
  # n1 stopped
  curl http://NODE/tickets
  # before the fault: 200 [{"id":"03961a1b4c17b89a4d328ed1bfb8edc0","title":"2","urgent":true}]
  # after the fault: 200 [{"id":"03961a1b4c17b89a4d328ed1bfb8edc0","title":null,"urgent":false}]
