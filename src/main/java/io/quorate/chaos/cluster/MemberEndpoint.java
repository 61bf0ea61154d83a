package io.quorate.chaos.cluster;

import io.quorate.client.Client;
import io.quorate.client.ClientBuilder;
import io.quorate.client.wire.ChannelSettings;
import java.util.Optional;

/**
 * A member as seen by clients.
 *
 * @param name its name in the history
 * @param endpoint its URL, if possible one that network faults do not affect
 */
public record MemberEndpoint(String name, String endpoint) {
  /** Returns the direct endpoint of a local member. */
  public static MemberEndpoint of(MemberProcess member) {
    return new MemberEndpoint(member.name(), member.directEndpoint());
  }

  /** Returns the builder of a client of this member alone, which logs in if there is a user. */
  public ClientBuilder client(Optional<ChannelSettings.Credentials> login) {
    ClientBuilder client = Client.at(endpoint).withoutMemberSync().withoutConnectionLog();
    return login.map(user -> client.user(user.user(), user.password())).orElse(client);
  }
}
