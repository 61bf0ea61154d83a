package io.quorate.testkit;

import io.quorate.base.ByteWriter;
import io.quorate.base.Bytes;

/** Values in the formats of kube-apiserver, which contain a given text. */
public final class StoredValues {
  private StoredValues() {}

  /** An object in JSON. As in a custom resource, the fields are sorted. */
  public static Bytes json(String kind, String text) {
    return Bytes.utf8(
        "{'apiVersion':'v1','data':{'text':'%s'},'kind':'%s','metadata':{'name':'a'}}"
            .replace('\'', '"')
            .formatted(text, kind));
  }

  /** An object in protobuf. */
  public static Bytes protobuf(String kind, String text) {
    Bytes type = fields(Bytes.utf8("v1"), Bytes.utf8(kind));
    return Bytes.utf8("k8s\0").concat(fields(type, Bytes.utf8(text)));
  }

  /** What the KMS v2 plugin "vault" has encrypted with the key {@code keyId}. */
  public static Bytes kmsV2(String keyId, String ciphertext) {
    return Bytes.utf8("k8s:enc:kms:v2:vault:")
        .concat(fields(Bytes.utf8(ciphertext), Bytes.utf8(keyId)));
  }

  /** What k3s has encrypted with a key that it created in the given minute of one hour. */
  public static Bytes k3s(int minute, String ciphertext) {
    return Bytes.utf8(
        "k8s:enc:aescbc:v1:aescbckey-2027-01-09T08:%02d:00Z:%s".formatted(minute, ciphertext));
  }

  private static Bytes fields(Bytes first, Bytes second) {
    return new ByteWriter(64).put(0x0a).putBytes(first).put(0x12).putBytes(second).toBytes();
  }
}
