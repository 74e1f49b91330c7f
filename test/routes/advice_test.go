package routes_test

import (
	"strings"
	"testing"
)

func TestOneMistakeGetsOneFindingWhoseAdviceWorks(t *testing.T) {
	const (
		smtp = `global: {smtp: {
  enabled: true, address: mail, port: 587, user_name: git, starttls_auto: true, password: {secret: mail}}}`
		pages       = `global: {pages: {enabled: true, externalHttp: [192.0.2.1], objectStore: {bucket: pages}}}`
		deployments = `gitlab: {webservice: {deployments: {web: {ingress: {path: /}}, api: {ingress: {path: /api}}}}}`
	)

	tests := []struct {
		name         string
		baseValues   string
		mistake      string
		wantAdvice   string
		corrected    string // The values that replace the mistake.
		wantRendered string // A text in the corrected objects, as fmt prints them.
	}{
		{
			name:         "a variable that the chart sets",
			mistake:      `global: {extraEnv: {TZ: Asia/Tokyo}}`,
			wantAdvice:   "into global.time_zone",
			corrected:    `global: {time_zone: Asia/Tokyo}`,
			wantRendered: "name:TZ value:Asia/Tokyo",
		},
		{
			name:         "an annotation that the chart sets",
			mistake:      `gitlab: {webservice: {annotations: {prometheus.io/port: "9999"}}}`,
			wantAdvice:   "into gitlab.webservice.metrics.port",
			corrected:    `gitlab: {webservice: {metrics: {port: 9999}}}`,
			wantRendered: "prometheus.io/port:9999",
		},
		{
			name:         "both kinds of TLS",
			baseValues:   smtp,
			mistake:      `global: {smtp: {tls: true}}`,
			wantAdvice:   "Set one of them to false",
			corrected:    `global: {smtp: {tls: false}}`,
			wantRendered: "enable_starttls_auto: true",
		},
		{
			name:         "the database's password as a text",
			mistake:      `global: {psql: {password: hunter2}}`,
			wantAdvice:   "{secret: NAME, key: KEY}",
			corrected:    `global: {psql: {password: {secret: postgresql, key: password}}}`,
			wantRendered: "name:postgresql",
		},
		{
			name:         "the mail server's password as a text",
			baseValues:   smtp,
			mistake:      `global: {smtp: {password: hunter2}}`,
			wantAdvice:   "{secret: NAME, key: KEY}",
			corrected:    `global: {smtp: {password: {secret: mail-login, key: current}}}`,
			wantRendered: "name:mail-login",
		},
		{
			name:         "queues as a list",
			mistake:      `gitlab: {sidekiq: {pods: [{name: all}, {name: mail, queues: [mailers, default]}]}}`,
			wantAdvice:   "pods[1].queues: ",
			corrected:    `gitlab: {sidekiq: {pods: [{name: all}, {name: mail, queues: "mailers,default"}]}}`,
			wantRendered: "value:mailers,default",
		},
		{
			name:         "Pages with custom domains",
			baseValues:   pages,
			mistake:      `gitlab: {gitlab-pages: {service: {customDomains: {type: ClusterIP}}}}`,
			wantAdvice:   "gitlab.gitlab-pages.service.customDomains.type: LoadBalancer",
			corrected:    `gitlab: {gitlab-pages: {service: {customDomains: {type: LoadBalancer}}}}`,
			wantRendered: "loadBalancerIP:192.0.2.1",
		},
		{
			name:         "no default deployment",
			baseValues:   deployments,
			wantAdvice:   "global.workhorse.serviceName: webservice-api",
			corrected:    `global: {workhorse: {serviceName: webservice-api}}`,
			wantRendered: "http://gitlab-webservice-api.prod.svc",
		},
	}
	webhook := asWebhook(newReviewer(t, publishedCharts(t)))
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			spec := []string{nginxIngress, sshLoadBalancer, backupStorage, chartValues(tt.baseValues)}

			mistaken := reviewCreate(t, webhook, gitLabCore(t, "10.3.0", append(spec, chartValues(tt.mistake))...))

			faults := withoutSkippedObjects(mistaken.Verdict.Faults)
			if len(faults) != 1 {
				t.Fatalf("findings = %v, want exactly one", faults)
			}
			if got := faults[0].Line(); !strings.Contains(got, tt.wantAdvice) {
				t.Errorf("finding = %q, want it to advise %q", got, tt.wantAdvice)
			}

			corrected := reviewCreate(t, webhook, gitLabCore(t, "10.3.0", append(spec, chartValues(tt.corrected))...))

			expectNoFindings(t, corrected.Verdict.Faults)
			expectRendered(t, corrected, anyComponent, tt.wantRendered)
		})
	}
}
