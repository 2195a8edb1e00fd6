invalid: a restart changed the answer of GET /tickets/<id1>: urgent was true, and became false
suspected  the answer of GET /tickets/{ticketId} differed in digest
controls   6
tried      GET /draw; GET /tickets; POST /tickets; GET /tickets/{ticketId}
not tried  GET /status: not compared, because it changes by itself
not tried  DELETE /tickets/{ticketId}: never accepted
not tried  races between two requests: `accept` lists every pair

answers differ in urgent after POST /tickets
  POST /tickets {"title":"a","urgent":true} → <id1>
  (n1 stopped)
  GET /tickets/<id1>
  ignore: ['GET /tickets/{ticketId} urgent']
  curl -X POST http://NODE/tickets -H 'content-type: application/json' --data-raw '{"title":"a","urgent":true}' # <id1>
  # n1 stopped
  curl 'http://NODE/tickets/<id1>'
  # before the fault: 200 {"digest":"b5bea41b6c623f7c09f1bf24dcae58ebab3c0cdd90ad966bc43a45b44867e12b","id":"<id1>","title":"a","urgent":true}
  # after the fault: 200 {"digest":"fcbcf165908dd18a9e49f7ff27810176db8e9f63b4352213741664245224f8aa","id":"<id1>","title":"a","urgent":false}
