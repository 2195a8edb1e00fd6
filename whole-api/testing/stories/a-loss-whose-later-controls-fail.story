unknown: the answer of GET /tickets differed in urgent, but not again on new processes; a control run failed: the machine is out of memory; if that is intended, add to `api`: ignore: ['GET /tickets urgent']
suspected  the answer of GET /tickets differed in urgent
controls   28
tried      GET /draw; GET /tickets; POST /tickets; GET /tickets/{ticketId}; comparing answers across a fault
not tried  GET /status: not compared, because it changes by itself
not tried  DELETE /tickets/{ticketId}: never accepted
owed       comparing later answers with a run without faults: a control run or every later request failed
not tried  a crash within a request: it needs a simulated program with files, and --nemesis ambush:kill
not tried  races between two requests: `accept` lists every pair
