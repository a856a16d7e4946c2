# List your moves. `fencepost grade` names the moves that can come next.
schedule: []
