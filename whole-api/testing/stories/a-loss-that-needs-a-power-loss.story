invalid: a power loss changed the answer of GET /tickets/<id1>: the status was 200, and became 404
suspected  the answer of GET /tickets/{ticketId} differed in (status)
controls   11
tried      GET /draw; GET /tickets; POST /tickets; GET /tickets/{ticketId}; DELETE /tickets/{ticketId}
not tried  GET /status: not compared, because it changes by itself
not tried  races between two requests: `accept` lists every pair

answers differ after POST /tickets, but not after stop or kill
  POST /tickets {"title":"a","urgent":false} → <id1>
  (power cut on all nodes)
  GET /tickets/<id1>
  without: ['POST /tickets']
  curl -X POST http://NODE/tickets -H 'content-type: application/json' --data-raw '{"title":"a","urgent":false}' # <id1>
  # power cut on all nodes
  curl 'http://NODE/tickets/<id1>'
  # before the fault: 200 {"id":"<id1>","title":"a","urgent":false}
  # after the fault: 404 null
