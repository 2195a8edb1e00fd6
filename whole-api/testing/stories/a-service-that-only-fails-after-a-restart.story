invalid: a restart changed the answer of GET /tickets/<id1>: the status was 200, and became 503
suspected  the answer of GET /tickets/{ticketId} differed in (status)
controls   7
tried      GET /draw; GET /tickets; POST /tickets; GET /tickets/{ticketId}
not tried  GET /status: not compared, because it changes by itself
not tried  DELETE /tickets/{ticketId}: never accepted

answers differ after POST /tickets
  POST /tickets {"title":"a","urgent":false} → <id1>
  (n1 stopped)
  GET /tickets/<id1>
  without: ['POST /tickets']
  curl -X POST http://NODE/tickets -H 'content-type: application/json' --data-raw '{"title":"a","urgent":false}' # <id1>
  # n1 stopped
  curl 'http://NODE/tickets/<id1>'
  # before the fault: 200 {"id":"<id1>","title":"a","urgent":false}
  # after the fault: 503 null
