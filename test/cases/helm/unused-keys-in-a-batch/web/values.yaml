logLevel: info
extraOptions: {}
