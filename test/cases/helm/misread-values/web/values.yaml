{build: "", printed: true, exact: "", cpu: 100m, converted: ""}
