package io.quorate.tools.bench;

import io.quorate.platform.process.MemberProgram;
import java.util.List;

/**
 * A server under test.
 *
 * @param name its short name
 * @param program what starts a member
 * @param flags flags that override those of the benchmark
 */
record Server(String name, MemberProgram program, List<String> flags) {}
