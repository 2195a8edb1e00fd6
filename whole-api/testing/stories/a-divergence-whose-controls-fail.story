unknown: the answer of POST /tickets differed in number, but not again on new processes; a control run failed: the machine is out of memory; if that is intended, add to `api`: ignore: ['POST /tickets number']
suspected  the answer of POST /tickets differed in number
controls   6
tried      GET /draw; GET /tickets; POST /tickets; GET /tickets/{ticketId}; DELETE /tickets/{ticketId}; comparing answers across a fault; comparing later answers with a run without faults
not tried  GET /status: not compared, because it changes by itself
not tried  a crash within a request: it needs a simulated program with files, and --nemesis ambush:kill
not tried  races between two requests: `accept` lists every pair
