invalid: a restart changed the answer of GET /tickets/<id1>: minutesLeft was 59, and became 60
suspected  the answer of GET /tickets/{ticketId} differed in minutesLeft
controls   6
tried      GET /draw; GET /tickets; POST /tickets; GET /tickets/{ticketId}
not tried  GET /status: not compared, because it changes by itself
not tried  DELETE /tickets/{ticketId}: never accepted
not tried  races between two requests: `accept` lists every pair

answers differ in minutesLeft after POST /tickets
  POST /tickets {"title":"a","urgent":false} → <id1>
  (65 s pass)
  (n1 stopped)
  GET /tickets/<id1>
  ignore: ['GET /tickets/{ticketId} minutesLeft']
  curl -X POST http://NODE/tickets -H 'content-type: application/json' --data-raw '{"title":"a","urgent":false}' # <id1>
  # 65 s pass
  # n1 stopped
  curl 'http://NODE/tickets/<id1>'
  # before the fault: 200 {"minutesLeft":59}
  # after the fault: 200 {"minutesLeft":60}
