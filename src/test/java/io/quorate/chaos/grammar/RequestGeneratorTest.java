package io.quorate.chaos.grammar;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.quorate.proto.etcd.PutRequest;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RequestGeneratorTest {
  private static final int SEEDS = 20;
  private static final int CALLS = 300;

  private static List<Call> calls(RequestGenerator generator) {
    return Stream.generate(() -> generator.next(50, 20)).limit(CALLS).toList();
  }

  private static Stream<Call> callsOfAllSeeds() {
    return LongStream.rangeClosed(1, SEEDS)
        .boxed()
        .flatMap(seed -> calls(new RequestGenerator(seed)).stream());
  }

  /** Passes each value of each field that is set, also in nested messages. */
  private static void walk(Message message, BiConsumer<FieldDescriptor, Object> visitor) {
    message
        .getAllFields()
        .forEach((field, content) -> {
          for (Object value : content instanceof List<?> list ? list : List.of(content)) {
            visitor.accept(field, value);
            if (value instanceof Message nested) {
              walk(nested, visitor);
            }
          }
        });
  }

  private static void declared(Descriptor type, Set<String> names) {
    for (FieldDescriptor field : type.getFields()) {
      if (!names.add(field.getFullName())) {
        continue;
      }
      if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
        declared(field.getMessageType(), names);
      } else if (field.getJavaType() == FieldDescriptor.JavaType.ENUM) {
        field.getEnumType().getValues().stream().skip(1).forEach(it -> names.add(it.getFullName()));
      }
    }
  }

  @Test
  void equalSeedsGiveEqualCalls() {
    assertThat(calls(new RequestGenerator(7)))
        .isEqualTo(calls(new RequestGenerator(7)))
        .isNotEqualTo(calls(new RequestGenerator(8)));
  }

  @Test
  void setsEveryFieldThatTheProtocolDeclares() {
    Set<String> declared = new TreeSet<>();
    Set<String> drawn = new TreeSet<>();
    callsOfAllSeeds()
        .forEach(call -> {
          declared(call.request().getDescriptorForType(), declared);
          walk(
              call.request(),
              (field, value) -> {
                drawn.add(field.getFullName());
                if (value instanceof EnumValueDescriptor constant) {
                  drawn.add(constant.getFullName());
                }
              });
        });
    assertThat(callsOfAllSeeds().map(Call::method)).contains(Call.Method.values());
    assertThat(drawn).containsAll(declared);
  }

  @Test
  void keysAndValuesLieOnBothSidesOfTheLimitsOfTheStore() {
    List<PutRequest> puts =
        callsOfAllSeeds()
            .map(Call::request)
            .filter(PutRequest.class::isInstance)
            .map(PutRequest.class::cast)
            .toList();
    assertThat(puts.stream().map(put -> put.getKey().size()))
        .contains(399, 400, 401, 506, 507, 508);
    assertThat(puts.stream().map(put -> put.getValue().size())).contains(0, 511, 512, 513);
  }

  @Test
  void namesNoKeyBelowItsPrefix() {
    ByteString prefix = ByteString.copyFromUtf8("app/");
    for (Call call : calls(new RequestGenerator(1, prefix))) {
      walk(
          call.request(),
          (field, value) -> {
            if (field.getName().equals("key")) {
              assertThat(((ByteString) value).startsWith(prefix)).as("%s", call).isTrue();
            }
          });
    }
  }

  @Test
  void acceptedTransactionsWriteAKeyTwiceInBothOrders() {
    Set<Boolean> firstIsDeletion = new TreeSet<>();
    for (long seed = 1; seed <= SEEDS; seed++) {
      RequestGenerator generator = new RequestGenerator(seed);
      ReferenceStore store = new ReferenceStore();
      for (int i = 0; i < CALLS; i++) {
        store.execute(generator.next(store.revision(), store.compacted()));
        store
            .log()
            .superseded(store.revision())
            .forEach(it -> firstIsDeletion.add(it.isDeletion()));
      }
    }
    assertThat(firstIsDeletion).containsExactly(false, true);
  }
}
