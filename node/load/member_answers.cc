#include "node/load/member_answers.h"

#include <utility>

namespace slotmesh::node {

AllNodes::Answer WordsOfAnswers(admin::MemberAnswers answers) {
  AllNodes::Answer words;
  for (admin::MemberAnswer& answer : answers) {
    words.push_back(std::move(answer.node));
    words.push_back(std::move(answer.report));
  }
  return words;
}

void AwaitAnswers(AllNodes& nodes, AllNodes::Ticket ticket, admin::MemberAnswers own,
                  TakeAnswers done) {
  if (ticket == 0) return done(std::move(own));
  nodes.Await(ticket, [all = std::move(own),
                       done = std::move(done)](const AllNodes::Answers& answers) mutable {
    for (const AllNodes::Answer& words : answers) {
      for (size_t i = 0; i + 1 < words.size(); i += 2) all.push_back({words[i], words[i + 1]});
    }
    done(std::move(all));
  });
}

}  // namespace slotmesh::node
