package io.quorate.tools.values;

import com.google.protobuf.WireFormat;
import io.quorate.base.ByteWriter;
import io.quorate.base.Bytes;
import io.quorate.storage.values.CompressedObject;
import java.math.BigInteger;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The {@code RangeAllocation} in which kube-apiserver marks the node ports that are taken. */
public final class PortAllocation {
  private static final Pattern RANGE = Pattern.compile("([0-9]{1,5})-([0-9]{1,5})");
  private static final int OBJECT_FIELD = 2;
  private static final int RANGE_FIELD = 2;
  private static final int BITS_FIELD = 3;

  private PortAllocation() {}

  /** {@code stored} with {@code ports} marked; unchanged unless it is an allocation in protobuf. */
  public static Bytes marking(Bytes stored, Collection<Integer> ports) {
    Bytes value = CompressedObject.unwrap(stored);
    Bytes marked = mark(value, ports);
    // kube-apiserver always reads uncompressed objects too.
    return marked.equals(value) ? stored : marked;
  }

  private static Bytes mark(Bytes value, Collection<Integer> ports) {
    KubernetesObject known = KubernetesObject.read(value);
    if (known == null || !known.type().equals("v1 RangeAllocation")) {
      return value;
    }
    List<WireField> envelope =
        Objects.requireNonNull(
            WireField.of(value.slice(KubernetesObject.MAGIC.size(), value.size())));
    List<WireField> fields =
        Objects.requireNonNull(WireField.of(WireField.last(envelope, OBJECT_FIELD, Bytes.EMPTY)));
    if (!Stream.concat(envelope.stream(), fields.stream())
        .allMatch(field -> field.value() instanceof Bytes)) {
      return value;
    }
    Matcher range =
        RANGE.matcher(((Bytes) WireField.last(fields, RANGE_FIELD, Bytes.EMPTY)).utf8());
    if (!range.matches()) {
      return value;
    }
    int first = Integer.parseInt(range.group(1));
    BigInteger bits =
        new BigInteger(1, ((Bytes) WireField.last(fields, BITS_FIELD, Bytes.EMPTY)).unsafeArray());
    for (int port : ports) {
      bits =
          port >= first && port <= Integer.parseInt(range.group(2))
              ? bits.setBit(port - first)
              : bits;
    }
    Bytes signed = Bytes.wrap(bits.toByteArray());
    Bytes marked = with(fields, BITS_FIELD, signed.slice(signed.at(0) == 0 ? 1 : 0, signed.size()));
    return KubernetesObject.MAGIC.concat(with(envelope, OBJECT_FIELD, marked));
  }

  private static Bytes with(List<WireField> fields, long number, Bytes value) {
    Map<Long, Bytes> all = new TreeMap<>(Map.of(number, value));
    fields.forEach(field -> all.putIfAbsent(field.number(), (Bytes) field.value()));
    ByteWriter out = new ByteWriter(value.size());
    all.forEach((each, bytes) ->
        out.putVarLong(each << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED).putBytes(bytes));
    return out.toBytes();
  }
}
