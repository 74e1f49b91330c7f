host: uat.example.com
