unknown: the answer of GET /tickets differed in urgent, but the run was stopped before that was confirmed; if that is intended, add to `api`: ignore: ['GET /tickets urgent']
controls   0
tried      GET /draw; GET /tickets; POST /tickets; GET /tickets/{ticketId}
not tried  GET /status: not compared, because it changes by itself
not tried  DELETE /tickets/{ticketId}: never accepted
