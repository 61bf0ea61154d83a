# Builds the image with a container engine; k8s/image/build makes the same one without.
# k8s/image/root makes its content, and k8s/image/check tests it.
#
#   docker build -t quorate .
#   docker build -t etcd --target etcd .

FROM maven:3.10-eclipse-temurin-25 AS build
RUN apt-get update
WORKDIR /quorate
COPY . .
RUN k8s/image/root /image

FROM scratch AS content
COPY --from=build /image/ /
ENV PATH=/usr/local/bin:/usr/bin JAVA_HOME=/opt/java QUORATE_NO_BUILD=1
EXPOSE 2379 2380

# Replaces etcd's image under kubeadm, whose keys and data directory belong to root.
FROM content AS etcd
USER 0:0
WORKDIR /var/lib/etcd
CMD ["/usr/local/bin/etcd"]

FROM content
# A number, so that Kubernetes can verify that it is not root.
USER 65532:65532
# The JVM also writes crash reports here.
WORKDIR /var/lib/quorate
VOLUME /var/lib/quorate
ENTRYPOINT ["/opt/quorate/bin/quorate"]
CMD ["serve"]
