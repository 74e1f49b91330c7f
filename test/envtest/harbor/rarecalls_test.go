package harbor_test

import (
	"net/http"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
)

var _ = Describe("On any Harbor", func() {
	It("a second scanner becomes the default when it asks to", func(ctx SpecContext) {
		s := open(ctx)
		s.establish(ctx, s.scanner().object, &v1alpha1.ScannerRegistration{
			ObjectMeta: s.at("second"), Spec: v1alpha1.ScannerRegistrationSpec{OwnedSpec: owned(), URL: outside + "/second", Default: true},
		})
		Expect(s.harbor.Requests()).To(ContainElement(HavePrefix("PATCH /scanners/")))
		Expect(s.harbor.Objects("scanners")).To(ContainElement(And(HaveKeyWithValue("name", "second"), HaveKeyWithValue("is_default", true))))
	})

	It("a group that the account may not read is verified by a search", func(ctx SpecContext) {
		s := open(ctx)
		group := &v1alpha1.UserGroupClaim{ObjectMeta: s.at("team"), Spec: v1alpha1.UserGroupClaimSpec{HarborSpec: harborSpec(), GroupName: "team", GroupType: 3}}
		s.establish(ctx, s.project().object, group)
		s.harbor.Fail(fakeharbor.Fault{Path: "/usergroups/" + group.GetRemoteID(), Status: http.StatusForbidden})
		s.establish(ctx, &v1alpha1.Member{ObjectMeta: s.at("team"), Spec: v1alpha1.MemberSpec{
			OwnedSpec: owned(), ProjectRef: v1alpha1.ResourceReference{Name: "alpha"}, Role: "guest",
			MemberGroup: &v1alpha1.MemberGroup{GroupClaimRef: v1alpha1.ResourceReference{Name: group.Name}},
		}})
		Expect(s.harbor.Requests()).To(ContainElement("GET /usergroups/search"))
	})
})
