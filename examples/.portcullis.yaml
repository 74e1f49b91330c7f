# Keeps a check of the examples away from the test fixtures of this repository, some of which apply every folder.
version: 1
