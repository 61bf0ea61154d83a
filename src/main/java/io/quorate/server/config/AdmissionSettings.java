package io.quorate.server.config;

import io.quorate.flags.Flag;
import io.quorate.flags.FlagValues;
import io.quorate.platform.threads.Cores;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * What calls may occupy together. Not in etcd.
 *
 * @param writeBytes how many bytes of writes may be in progress; {@link Long#MAX_VALUE} for no
 *     limit
 * @param longRanges how many long ranges may be read at a time
 * @param exemptKeys the beginnings of the keys whose writes never wait
 */
public record AdmissionSettings(long writeBytes, int longRanges, List<String> exemptKeys) {
  /** The settings, unless admission control is off. */
  static Optional<AdmissionSettings> of(FlagValues values) {
    if (!values.isTrue(Flag.ADMISSION_CONTROL)) {
      return Optional.empty();
    }
    long writeBytes = values.number(Flag.ADMISSION_WRITE_BYTES);
    int longRanges = (int) Math.min(Integer.MAX_VALUE, values.number(Flag.ADMISSION_LONG_RANGES));
    return Optional.of(
        new AdmissionSettings(
            writeBytes == 0 ? Long.MAX_VALUE : writeBytes,
            longRanges == 0 ? Cores.OF_PROCESS.longRanges() : longRanges,
            Arrays.stream(values.text(Flag.ADMISSION_EXEMPT_KEYS).split(",", -1))
                .filter(key -> !key.isEmpty())
                .toList()));
  }
}
