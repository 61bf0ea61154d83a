package io.quorate.tools.ctl.command;

import com.google.protobuf.Message;
import io.quorate.proto.etcd.Member;
import io.quorate.proto.etcd.ResponseHeader;
import io.quorate.tools.ctl.text.GoJson;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The JSON of responses with members; with {@code --hex} ids are hexadecimal strings. */
final class MemberJson {
  private MemberJson() {}

  /**
   * Formats a response.
   *
   * @param added the new member, if there is one
   */
  static String of(
      Message response,
      ResponseHeader header,
      @Nullable Member added,
      List<Member> members,
      boolean isHex) {
    if (!isHex) {
      return GoJson.of(response);
    }
    GoJson json = new GoJson().begin('{').name("header").begin('{');
    json.name("cluster_id").string(Long.toHexString(header.getClusterId()));
    json.name("member_id").string(Long.toHexString(header.getMemberId()));
    json.fields(header.toBuilder().clearClusterId().clearMemberId().build()).end('}');
    if (added != null) {
      json.name("member");
      write(added, json);
    }
    json.name("members").begin('[');
    members.forEach(member -> write(member, json));
    return json.end(']').end('}').toString();
  }

  private static void write(Member member, GoJson json) {
    json.begin('{').name("ID").string(Long.toHexString(member.getID()));
    json.fields(member.toBuilder().clearID().build()).end('}');
  }
}
