unknown: the run ended early by the user
controls   0
tried      POST /tickets
not tried  GET /status: not compared, because it changes by itself
not tried  GET /draw: not compared
not tried  GET /tickets: not compared
not tried  GET /tickets/{ticketId}: not compared
not tried  DELETE /tickets/{ticketId}: never accepted
