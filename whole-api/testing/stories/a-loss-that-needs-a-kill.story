invalid: a kill changed the answer of GET /tickets/<id1>: the status was 200, and became 404
suspected  the answer of GET /tickets/{ticketId} differed in (status)
controls   10
tried      GET /draw; GET /tickets; POST /tickets; GET /tickets/{ticketId}
not tried  GET /status: not compared, because it changes by itself
not tried  DELETE /tickets/{ticketId}: never accepted
not tried  races between two requests: `accept` lists every pair

answers differ after POST /tickets, but not after stop
  POST /tickets {"title":"a"} → <id1>
  (n1 killed)
  GET /tickets/<id1>
  without: ['POST /tickets']
  curl -X POST http://NODE/tickets -H 'content-type: application/json' --data-raw '{"title":"a"}' # <id1>
  # n1 killed
  curl 'http://NODE/tickets/<id1>'
  # before the fault: 200 {"id":"<id1>","title":"a","urgent":false}
  # after the fault: 404 null
