password: ""
removeMemberOnContainerTermination: true
