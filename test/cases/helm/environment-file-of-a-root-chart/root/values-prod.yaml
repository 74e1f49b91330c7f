billing: team
domian: b
