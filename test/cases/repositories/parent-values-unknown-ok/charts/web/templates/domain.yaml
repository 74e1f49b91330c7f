{{ $_ := required "set the domain" .Values.domain }}
