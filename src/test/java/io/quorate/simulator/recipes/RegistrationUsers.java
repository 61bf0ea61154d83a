package io.quorate.simulator.recipes;

import io.quorate.client.recipe.Registration;
import io.quorate.proto.etcd.KeyValue;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Each program registers a key, which its successor takes over, and changes the value. */
final class RegistrationUsers implements Users {
  private final Scene scene;
  private final Map<Program, String> values = new HashMap<>();

  RegistrationUsers(Scene scene) {
    this.scene = scene;
  }

  private static String keyOf(Program program) {
    return Scene.ROOT + "services/" + program.slot;
  }

  private String nextValue(Program program) {
    values.put(program, program + "@" + scene.time.now());
    return values.get(program);
  }

  @Override
  public void act(Program program) {
    settle(program);
    Registration registration = program.kept(Registration.class).orElseThrow();
    if (scene.random.chance(50)) {
      program.close(registration);
    } else if (scene.random.chance(400)) {
      program.expect("update", program.impatient(registration.update(nextValue(program))));
    }
  }

  @Override
  public void settle(Program program) {
    if (program.kept(Registration.class).isEmpty()) {
      String value = nextValue(program);
      program.keep(
          program.drawsSession()
              ? Registration.start(program.session, keyOf(program), value)
              : Registration.start(program.client, keyOf(program), value, program.ttl));
    }
  }

  @Override
  public void addMissing(List<Program> running, List<String> missing) {
    for (Program program : running) {
      List<KeyValue> stored = scene.model.pairs(keyOf(program));
      if (stored.isEmpty()
          || !stored.getFirst().getValue().toStringUtf8().equals(values.get(program))
          || program.kept(Registration.class).filter(Registration::isRegistered).isEmpty()) {
        missing.add(program + " is not registered with its last value");
      }
    }
  }
}
