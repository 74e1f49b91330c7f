package reads

import (
	"fmt"
	"runtime"
	"strings"
	"testing"
)

func TestAKeyIsRefusedOnlyIfSettingItIsEnoughToFail(t *testing.T) {
	const (
		fail    = `{{ fail "no" }}{{ end }}`
		message = `{{ define "m" }}{{ if .Values.sub.key }}removed{{ end }}{{ end }}`
		report  = `{{ with include "m" . }}{{ fail . }}{{ end }}`
	)
	tests := []struct {
		name, template string
		want           bool
	}{
		{name: "alone", template: `{{ if .Values.sub.key }}` + fail, want: true},
		{name: "alone in parentheses", template: `{{ if (.Values.sub.key) }}` + fail, want: true},
		{name: "with another key in parentheses", template: `{{ if (and .Values.sub.key .Values.b) }}` + fail},
		{name: "in a nested and", template: `{{ if and .Values.sub (and .Values.sub.key .Values.b) }}` + fail},
		{name: "without another key", template: `{{ if .Values.b }}{{ else if .Values.sub.key }}` + fail},
		{
			name:     "after an else",
			template: `{{ if .Values.b }}{{ else }}{{ end }}{{ if .Values.sub.key }}` + fail,
			want:     true,
		},
		{
			name:     "with its subchart's condition",
			template: `{{ if and .Values.subs.on .Values.sub.key }}` + fail,
			want:     true,
		},
		{name: "with another key of its subchart", template: `{{ if and .Values.sub.b .Values.sub.key }}` + fail},
		{name: "by a message", template: message + report, want: true},
		{
			name:     "by a message that is compared",
			template: message + `{{ $m := include "m" . }}{{ if ne $m "" }}{{ fail $m }}{{ end }}`,
			want:     true,
		},
		{
			name:     "by a message that fails under a condition",
			template: message + `{{ $m := include "m" . }}{{ if .Values.b }}{{ fail $m }}{{ end }}`,
		},
		{
			name: "by a message that is collected under a condition",
			template: message + `{{ $m := "" }}{{ if .Values.b }}{{ $m = include "m" . }}{{ end }}` +
				`{{ if $m }}{{ fail $m }}{{ end }}`,
		},
		{
			name:     "quoted in the message about another key",
			template: `{{ define "m" }}{{ if .Values.b }}bad {{ .Values.sub.key }}{{ end }}{{ end }}` + report,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if got := Of(chartWith(tt.template)).Refuses([]string{"sub", "key"}); got != tt.want {
				t.Errorf("Refuses() = %v for %s, want %v", got, tt.template, tt.want)
			}
		})
	}
}

func TestTheWorkForManyMessagesGrowsWithTheirNumber(t *testing.T) {
	allocatedFor := func(messages int) uint64 {
		var text strings.Builder
		for i := range messages {
			fmt.Fprintf(&text, "{{ if .Values.k%d }}removed{{ end }}", i)
		}

		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		Of(chartWith(text.String()))
		runtime.ReadMemStats(&after)
		return after.TotalAlloc - before.TotalAlloc
	}

	few, many := allocatedFor(4*maxTriggers), allocatedFor(16*maxTriggers)

	if many > 6*few {
		t.Errorf("four times the messages allocate %d bytes after %d, want about four times as many", many, few)
	}
}
