{{ required "set host" .Values.host }}
