package io.quorate.client.wire.eligibility;

import io.quorate.client.wire.eligibility.ReplacementDetector.ForeignMember;
import java.util.Optional;

/** What {@link Eligibility} asks for after an event. Steps are carried out at once and in order. */
public sealed interface Step {
  /** The steps without arguments. */
  enum Action implements Step {
    /** Tell the load balancer the state. */
    PUBLISH,
    /** Ask for the member list. */
    PROBE,
    /** Ask for the member list after a back-off. */
    PROBE_LATER,
    /** Ask for the revision. */
    READ_REVISION,
    /** Discard the token of the probe, and log in. */
    RENEW_TOKEN,
    /** Log in, but leave the token to calls until there is another. */
    REFRESH_TOKEN,
    /** Find out whether the member has the store of the witnesses. */
    COMPARE_STORES,
    /** Tell the client's listeners that the endpoint has another store. */
    REPORT_OTHER_STORE,
    /** Take the endpoints from the member's list, then call {@link Eligibility#onAccepted}. */
    ACCEPT,
    /** Follow the member's health service. */
    WATCH_HEALTH
  }

  /**
   * Cancel the member's streams, then call {@link Eligibility#onExcluded}.
   *
   * @param foreign empty for a learner of the client's cluster
   */
  record Exclude(Optional<ForeignMember> foreign, String why) implements Step {}

  /** Forget the store, and start over at the configured endpoints. */
  record ReplaceStore(String why) implements Step {}
}
