env: ""
team: shop
