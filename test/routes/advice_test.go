package routes_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

func TestOneMistakeGetsOneFindingWhoseAdviceWorks(t *testing.T) {
	const (
		smtp        = `global: {smtp: {enabled: true, address: mail, port: 587, user_name: git, starttls_auto: true, password: {secret: mail}}}`
		pages       = `global: {pages: {enabled: true, externalHttp: [192.0.2.1], objectStore: {bucket: pages}}}`
		deployments = `gitlab: {webservice: {deployments: {web: {ingress: {path: /}}, api: {ingress: {path: /api}}}}}`
	)
	r := reviewerOf(t, published(t))
	for name, c := range map[string]struct{ common, mistake, advice, corrected, rendered string }{
		"a variable that the chart sets": {
			mistake: `global: {extraEnv: {TZ: Asia/Tokyo}}`, advice: "into global.time_zone",
			corrected: `global: {time_zone: Asia/Tokyo}`, rendered: "name:TZ value:Asia/Tokyo",
		},
		"an annotation that the chart sets": {
			mistake: `gitlab: {webservice: {annotations: {prometheus.io/port: "9999"}}}`, advice: "into gitlab.webservice.metrics.port",
			corrected: `gitlab: {webservice: {metrics: {port: 9999}}}`, rendered: "prometheus.io/port:9999",
		},
		"both kinds of TLS": {
			common: smtp, mistake: `global: {smtp: {tls: true}}`, advice: "Set one of them to false",
			corrected: `global: {smtp: {tls: false}}`, rendered: "enable_starttls_auto: true",
		},
		"the database's password as a text": {
			mistake: `global: {psql: {password: hunter2}}`, advice: "{secret: NAME, key: KEY}",
			corrected: `global: {psql: {password: {secret: postgresql, key: password}}}`, rendered: "name:postgresql",
		},
		"the mail server's password as a text": {
			common: smtp, mistake: `global: {smtp: {password: hunter2}}`, advice: "{secret: NAME, key: KEY}",
			corrected: `global: {smtp: {password: {secret: mail-login, key: current}}}`, rendered: "name:mail-login",
		},
		"queues as a list": {
			mistake: `gitlab: {sidekiq: {pods: [{name: all}, {name: mail, queues: [mailers, default]}]}}`, advice: "pods[1].queues: ",
			corrected: `gitlab: {sidekiq: {pods: [{name: all}, {name: mail, queues: "mailers,default"}]}}`, rendered: "value:mailers,default",
		},
		"Pages with custom domains": {
			common: pages, mistake: `gitlab: {gitlab-pages: {service: {customDomains: {type: ClusterIP}}}}`, advice: "gitlab.gitlab-pages.service.customDomains.type: LoadBalancer",
			corrected: `gitlab: {gitlab-pages: {service: {customDomains: {type: LoadBalancer}}}}`, rendered: "loadBalancerIP:192.0.2.1",
		},
		"no default deployment": {
			common: deployments, advice: "global.workhorse.serviceName: webservice-api",
			corrected: `global: {workhorse: {serviceName: webservice-api}}`, rendered: "http://gitlab-webservice-api.prod.svc",
		},
	} {
		t.Run(name, func(t *testing.T) {
			check := func(chartValues string) (faults []finding.Fault, objects string) {
				const format = "chart: {values: {%s}}"
				resource := core(t, "10.3.0", ingress, exposed, backups, fmt.Sprintf(format, c.common), fmt.Sprintf(format, chartValues))
				found := review(t, asWebhook(r, beside(t)), nil, resource)
				if found.Plan.Rendered != nil {
					var text strings.Builder
					for _, obj := range found.Plan.Rendered.Objects {
						fmt.Fprint(&text, obj.Object)
					}
					objects = text.String()
				}
				return slices.DeleteFunc(found.Verdict.Faults, func(f finding.Fault) bool { return f.Code == finding.ObjectSkipped }), objects
			}

			if faults, _ := check(c.mistake); len(faults) != 1 || !strings.Contains(faults[0].Line(), c.advice) {
				t.Errorf("want one finding with %q, got %v", c.advice, faults)
			}
			if faults, objects := check(c.corrected); len(faults) > 0 || !strings.Contains(objects, c.rendered) {
				t.Errorf("want %q in the render and no finding after the advice, got %v", c.rendered, faults)
			}
		})
	}
}
