web:
  pullPolicy: always
